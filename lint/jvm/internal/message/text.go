package message

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/appconfig"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/jackson"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file finds the text of a topic or an event type: a constant, or a property of the application.

// text returns the one string that a value can be, or "". It notes the names of the settings on the way.
func (q *query) text(r ref) string {
	if r.Op == classfile.String {
		return r.Text
	}
	if r.Op == classfile.Concat {
		return q.concatenation(r)
	}
	if value, isInjected := q.injected(r); isInjected {
		return value
	}
	var texts []string
	for _, source := range q.sources(r) {
		if isNull := source.Op == classfile.Other && source.typ == ""; !isNull {
			texts = append(texts, q.text(source))
		}
	}
	if texts = slices.Compact(texts); len(texts) == 1 {
		return texts[0]
	}
	return ""
}

func (q *query) concatenation(r ref) string {
	result := r.Text
	for _, operand := range r.operands {
		part := q.text(r.to(operand))
		if part == "" || len(result) > maxText {
			return ""
		}
		result = strings.Replace(result, "\x01", part, 1)
	}
	return result
}

// injected returns the text that a framework gives to a field or a parameter. For an emitter, that is its channel.
func (q *query) injected(r ref) (value string, isInjected bool) {
	for _, a := range q.annotations(r) {
		switch path.Base(a.Type) {
		case "Value":
			return q.expand(a.Value("value")), true
		case "ConfigProperty":
			return q.expand("${" + a.Value("name") + ":" + a.Value("defaultValue") + "}"), true
		case "Channel":
			return a.Value("value"), true
		}
	}
	if r.Op != classfile.GetField {
		return "", false
	}
	q.settings = append(q.settings, r.Member.Name)
	value = q.bound(r.Member)
	return value, value != ""
}

// annotations returns those of the field or the parameter that a node reads.
func (q *query) annotations(r ref) []classfile.Annotation {
	if r.Op == classfile.GetField {
		if f := q.field(q.Class(r.Member.Owner, q.module), r.Member.Name); f != nil {
			return f.Annotations
		}
	}
	fromEnd := len(r.frame.parameters) - r.Local // the compiler lists none for the leading parameters that it adds
	if i := len(r.frame.Parameters) - fromEnd; r.Op == classfile.Load && i >= 0 {
		return r.frame.Parameters[i]
	}
	return nil
}

// bound returns the property that @ConfigurationProperties binds to a field of a class or of its nested classes, or "".
func (q *query) bound(field classfile.Member) string {
	outer, _, _ := strings.Cut(field.Owner, "$")
	class := q.Class(outer, q.module)
	if class == nil {
		return ""
	}
	i := slices.IndexFunc(class.Annotations, func(a classfile.Annotation) bool { return path.Base(a.Type) == "ConfigurationProperties" })
	if i < 0 {
		return ""
	}
	prefix, suffix := jackson.Key(class.Annotations[i].Value("prefix", "value"))+".", "."+jackson.Key(field.Name)
	var values []string
	for key, value := range q.properties(q.module) {
		if strings.HasPrefix(key, prefix) && strings.HasSuffix(key, suffix) {
			values = append(values, value)
		}
	}
	if len(values) != 1 {
		return ""
	}
	return q.expand(values[0])
}

// maxText bounds a text.
const maxText = 1000

// expand replaces the placeholders of a text, and notes their names. It returns "" if one has no value.
func (q *query) expand(text string) string {
	return appconfig.Expand(text, func(name string) string {
		q.settings = append(append(q.settings, name), strings.Split(name, ".")...)
		return q.property(name)
	})
}

// properties returns the settings of a module by their jackson.Key.
func (f *finder) properties(m *project.Module) map[string]string {
	if f.settings[m] == nil {
		f.settings[m] = f.configured(m)
	}
	return f.settings[m]
}

func (q *query) property(name string) string {
	return q.properties(q.module)[jackson.Key(name)]
}

// addTopic notes a topic, or the topic of a Cloud Stream binding or of a MicroProfile channel.
func (q *query) addTopic(name string) {
	if name == "" {
		return
	}
	destination := cmp.Or(q.property("spring.cloud.stream.bindings."+name+".destination"), q.property("mp.messaging.outgoing."+name+".topic"))
	q.settings = append(q.settings, strings.TrimSuffix(name, "-out-0"))
	if topic := q.expand(cmp.Or(destination, name)); topic != "" && !slices.Contains(q.topics, topic) {
		q.topics = append(q.topics, topic)
	}
}
