package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file infers the effects of methods that have neither a body nor a line in the catalogue.

// readVerbs begin the names of methods that change nothing.
const readVerbs = "find get read query search stream count exists select list page load fetch lock is has to"

// inferEffect returns the effect of a method that has no body and that the catalogue does not list, or "".
// The parameter owner is the class that the call names, or nil if that class was not read.
// If the effect comes from a subtype, inferEffect sets in.Owner to that subtype.
func (r *reader) inferEffect(in *invocation, owner *project.Class, declared method) frameworks.Effect {
	isMethodOfObject := slices.Contains([]string{"toString", "equals", "hashCode", "getClass"}, in.Name)
	if isPlatform(in.Owner) || in.isConstructor() || isMethodOfObject { // such calls are taken to neither write nor publish
		return ""
	}
	types := []string{in.Owner}
	if owner != nil {
		for _, class := range r.receivers(owner, r.module) {
			types = append(types, class.Name)
		}
	}
	for _, typ := range types {
		if effect := r.frameworkEffect(typ, in.Name, r.resolve(r.class(typ, r.module), in.signature())); effect != "" {
			in.Owner = typ
			return effect
		}
	}
	return r.guessEffect(*in, declared)
}

// startsWriteStatement reports whether a text starts like an SQL statement that changes rows.
func startsWriteStatement(text string) bool {
	var words [4]string
	copy(words[:], strings.Fields(strings.ToLower(text)))
	switch words[0] {
	case "insert", "merge":
		return words[1] == "into"
	case "delete":
		return words[1] == "from"
	case "update":
		return words[2] == "set" || words[3] == "set" // the table may have an alias
	}
	return false
}

// takesUnknownWrite reports whether a library that the catalogue does not list is given a statement that changes rows.
func (r *reader) takesUnknownWrite(in invocation) bool {
	if isPlatform(in.Owner) || in.isConstructor() || r.catalog.Types[in.Owner] != nil {
		return false
	}
	isStatement := func(v value) bool { return v.typ == "java/lang/String" && startsWriteStatement(v.text) }
	// A logger only prints the statement.
	return slices.ContainsFunc(in.args, isStatement) && !mentions(simpleName(in.Owner), "log logger klogger")
}

// frameworkEffect returns the effect of a method that a framework implements, or "".
func (r *reader) frameworkEffect(typ, name string, declared method) frameworks.Effect {
	effect, _ := r.effect(typ, name, r.module)
	switch {
	case effect != "":
		return effect
	case r.typeHas(typ, frameworks.Publisher, r.module):
		return frameworks.Publish
	case r.methodHas(declared, frameworks.Modifying):
		return frameworks.Execute
	case r.methodHas(declared, frameworks.Statement) && repositoryEffect(name) == frameworks.Delete:
		return frameworks.Execute
	case r.methodHas(declared, frameworks.Statement):
		return frameworks.Query
	case r.typeHas(typ, frameworks.Repository, r.module):
		return repositoryEffect(name)
	case r.typeHas(typ, frameworks.Client, r.module) || r.methodHas(declared, frameworks.Client):
		return frameworks.None
	}
	return ""
}

// repositoryEffect returns what the name of a repository's method says.
func repositoryEffect(name string) frameworks.Effect {
	switch {
	case beginsWith(name, readVerbs):
		return frameworks.Read
	case beginsWith(name, "save store upsert merge persist"):
		return frameworks.Save
	case beginsWith(name, "insert create add"):
		return frameworks.Insert
	case beginsWith(name, "update set mark increment decrement modify"):
		return frameworks.Update
	case beginsWith(name, "delete remove"):
		return frameworks.Delete
	case beginsWith(name, "flush lambda"):
		return frameworks.None
	}
	return frameworks.MayWrite
}

// guessEffect returns what a call that cannot be followed may do, or "" for nothing. A bean of the project's own
// organisation may write if it is named like a repository, and may publish otherwise. A method of
// another library may publish only if its name suggests so. A method named like a read never publishes.
func (r *reader) guessEffect(in invocation, declared method) frameworks.Effect {
	holder := in.Owner                 // the class that presumably declares the method
	isUnread := declared.Method == nil // the method belongs to a class that was not read
	if isUnread {
		ancestors := r.ancestors(in.Owner, r.module)
		i := slices.IndexFunc(ancestors, func(a ancestor) bool { return a.class == nil && !isPlatform(a.name) })
		if i < 0 {
			return ""
		}
		holder = ancestors[i].name
	}
	name := simpleName(holder)
	isBean := !in.isStatic() && (in.receiver.isOwnField() || in.receiver.self) // the receiver is injected, or is this
	isOwn := !isUnread || organisation(holder) == organisation(r.routine.Class.Name)
	isOwnBean := isOwn && isBean
	isCatalogued := r.catalog.Types[holder] != nil // the catalogue would list the method if it published
	switch {
	case isOwnBean && mentions(name, "repository repo dao mapper store"):
		return guessRepositoryEffect(name, in.Name, isUnread)
	case beginsWith(in.Name, readVerbs):
		return ""
	case isOwnBean, soundsLikePublish(name, in.Name) && !isCatalogued:
		return frameworks.MayPublish
	}
	return ""
}

// guessRepositoryEffect returns the effect of a method whose class is only named like a repository, or "".
// If the class was not read, names are the only evidence, so a write is only possible.
func guessRepositoryEffect(class, method string, isUnread bool) frameworks.Effect {
	effect := repositoryEffect(method)
	if mentions(class, "mapper") && (effect == frameworks.MayWrite || isUnread) {
		return "" // a mapper may convert objects, and not store rows
	}
	if isUnread && effect != frameworks.Read {
		return frameworks.MayWrite
	}
	return effect
}

// soundsLikePublish reports whether the names of a class and its method suggest a publish, as KafkaClient.send does.
func soundsLikePublish(class, method string) bool {
	isBroker := mentions(class, "kafka pulsar rocket nats producer publisher queue topic bus broker event events")
	return beginsWith(method, "publish produce enqueue") || isBroker && mentions(method, "send emit dispatch")
}
