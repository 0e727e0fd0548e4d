package protobuf

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Used returns the messages that another message, or a method, of the file uses.
func (f *File) Used() map[protoreflect.FullName]bool {
	used := map[protoreflect.FullName]bool{}
	for _, m := range Ranked(f.Messages()) {
		for i := range m.Fields().Len() {
			fd := m.Fields().Get(i)
			if t := fd.Message(); t != nil && !strings.HasPrefix(string(fd.FullName()), string(t.FullName())+".") {
				used[t.FullName()] = true
			}
		}
	}
	for i := range f.Services().Len() {
		for j, methods := 0, f.Services().Get(i).Methods(); j < methods.Len(); j++ {
			used[methods.Get(j).Input().FullName()], used[methods.Get(j).Output().FullName()] = true, true
		}
	}
	return used
}
