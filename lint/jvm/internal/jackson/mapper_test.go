package jackson_test

import (
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

func TestMappersAndUndecidedTypes(t *testing.T) {
	t.Parallel()
	const springImports = "import org.springframework.context.annotation.Bean; import org.springframework.http.converter.json.*;\n"
	b := newBuild(t)
	var want string
	for _, file := range archive(t, "mappers.txtar") {
		pkg, name := path.Split(file.Name)
		pkg = path.Clean(pkg)
		switch {
		case file.Name == "want":
			want = string(file.Data)
			continue
		case project.IsSource(name):
			file.Data = append([]byte(springImports), file.Data...)
		}
		b.add(t, pkg, name, file.Data)
		b.add(t, pkg, "Order.java", []byte("record Order(int orderId, Instant paidAt) {}"))
	}
	x, classes := b.compile(t)
	routes := map[string]jackson.Route{"application": jackson.Application, "serializer": jackson.Serializer}
	for line := range strings.Lines(want) {
		words := strings.SplitN(strings.TrimSpace(line), " ", 4)
		pkg, route, typ := words[0], words[1], words[2]
		module := classes[pkg+"/Order"].Module
		mapper := x.Mapper(module, routes[route])
		if !strings.HasSuffix(typ, ";") {
			typ = pkg + "/" + typ
		}
		if got := describe(codefacts.Payload{Shapes: x.Shapes(module, mapper, typ)}, 0, 0); got != words[3] {
			t.Errorf("got, for another line in want:\n%s %s", strings.Join(words[:3], " "), got)
		}
	}
}

// describe writes a shape down to two levels. A question mark follows the name of an optional member.
func describe(p codefacts.Payload, index, depth int) string {
	shape, kind := p.Resolve(index)
	if kind == codefacts.Opaque {
		return "<" + shape.Unknown + ">"
	}
	if kind != codefacts.Struct || depth == 2 {
		return string(kind)
	}
	var members []string
	for _, f := range shape.Fields {
		if f.Optional {
			f.Name += "?"
		}
		members = append(members, f.Name+": "+describe(p, f.Shape, depth+1))
	}
	return "{" + strings.Join(members, ", ") + "}"
}

func FuzzShapes(f *testing.F) {
	f.Add("<T::Ljava/lang/Comparable<TT;>;>Ljava/lang/Object;La/A<[TT;>;", "La/A<Ljava/util/Map<*+La/A<TT;>.B;>;>;", "getA", "spring.jackson.visibility.field=any")
	f.Add("<T:", "[[-", "is", "%prod.quarkus.jackson.a: \\\n b\n#---")
	f.Fuzz(func(t *testing.T, classSignature, signature, method, configuration string) {
		module := &project.Module{Dir: "."}
		class := &classfile.Class{Name: "a/A", Supertypes: []string{classfile.ObjectType}, Signature: classSignature}
		class.Fields = []*classfile.Field{{Name: method, Signature: signature, Flags: classfile.Public}}
		class.Methods = []*classfile.Method{{Name: method, Descriptor: "()Z", Signature: "()" + signature, Flags: classfile.Public}}
		files := fstest.MapFS{"src/main/resources/application.properties": {Data: []byte(configuration)}}
		x := jackson.NewIndex(files, []*project.Class{{Class: class, Module: module}})
		p := codefacts.Payload{Shapes: x.Shapes(module, x.Mapper(module, jackson.Application), "a/A")}
		p.Parts() // follows each index
	})
}
