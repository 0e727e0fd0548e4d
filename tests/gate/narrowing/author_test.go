package narrowing

import (
	"maps"
	"math/rand/v2"
)

// An author edits a tree at random.
type author struct {
	random *rand.Rand
	tree   tree
	past   []tree
	busy   [2]int // the types that get most edits, so that edits meet earlier ones
}

func newAuthor(seed int) *author {
	a := &author{random: rand.New(rand.NewPCG(uint64(seed), 0))}
	a.busy = [2]int{a.random.IntN(len(a.tree)), a.random.IntN(len(a.tree))}
	for i, file := range []int{0, 1, 0, 0, 1, 2, 2, 3} {
		a.tree[i].file = file
	}
	for i := range a.tree {
		for number := range numbers / 2 {
			a.apply(func(t *tree) { t[i].members[number] = a.newMember() })
		}
	}
	return a
}

func pick[T any](a *author, choices ...T) T { return choices[a.random.IntN(len(choices))] }

func (a *author) oneIn(n int) bool { return a.random.IntN(n) == 0 }

func (a *author) likelyType() int { return pick(a, a.busy[0], a.busy[1], a.random.IntN(len(a.tree))) }

func (a *author) anyType() string { return pick(a, pick(a, scalars...), pick(a, typeNames[:]...)) }

func (a *author) newMember() member {
	return member{
		declared: true,
		name:     pick(a, memberNames...),
		typ:      a.anyType(),
		label:    pick(a, "", "", "", "optional", "repeated", "map"),
		oneof:    pick(a, "", "", "", "choice"),
		jsonName: pick(a, "", "", "", pick(a, memberNames...)),
	}
}

// change makes the edits of one commit, and returns all files.
func (a *author) change() map[string]string {
	a.past = append(a.past, a.tree)
	for range pick(a, 1, 1, 2, 3) {
		a.apply(a.edit)
	}
	return a.tree.files()
}

// smallChange edits one member, mostly by adding it. Such a change lets a check skip the most.
func (a *author) smallChange() map[string]string {
	a.past = append(a.past, a.tree)
	a.apply(func(t *tree) {
		m := &t[a.likelyType()].members[a.random.IntN(numbers)]
		if !m.declared || a.oneIn(2) {
			a.editMember(m)
		}
	})
	return a.tree.files()
}

// apply tries a random edit until the result compiles and has another text.
func (a *author) apply(edit func(*tree)) {
	for {
		edited := a.tree
		edit(&edited)
		if edited.compiles() && !maps.Equal(edited.files(), a.tree.files()) {
			a.tree = edited
			return
		}
	}
}

func (a *author) edit(t *tree) {
	i := a.likelyType()
	d := &t[i]
	m, other := &d.members[a.random.IntN(numbers)], &d.members[a.random.IntN(numbers)]
	switch a.random.IntN(22) {
	case 0:
		d.deleted = !d.deleted
	case 1:
		d.file = a.random.IntN(len(fileNames))
	case 2: // reverts the last commit
		*t = a.past[max(0, len(a.past)-2)]
	case 3:
		*d = pick(a, a.past...)[i]
	case 4:
		*m, *other = *other, *m
	case 5: // makes an equal type with another past
		t[a.busy[0]].members = t[a.busy[1]].members
	case 6, 7:
		t.retype(i, a.likelyType())
	case 8: // renames a type, perhaps to a name with a past
		to := a.random.IntN(len(t))
		t[to] = *d
		t.retype(i, to)
		d.deleted = true
	default:
		a.editMember(m)
	}
}

// retype gives all fields of one type another type.
func (t *tree) retype(from, to int) {
	for i := range t {
		for number, m := range t[i].members {
			if m.typ == typeNames[from] {
				t[i].members[number].typ = typeNames[to]
			}
		}
	}
}

func (a *author) editMember(m *member) {
	if !m.declared && (m.name == "" || a.oneIn(2)) {
		*m = a.newMember()
		if a.oneIn(6) { // reserves what was never used
			m.declared, m.reservesNumber, m.reservesName = false, true, true
		}
		return
	}
	switch a.random.IntN(9) {
	case 0:
		m.name = pick(a, memberNames...)
	case 1, 2:
		m.typ = a.anyType()
	case 3:
		m.label = pick(a, "", "optional", "repeated", "map")
	case 4:
		m.oneof = pick(a, "", "choice", "variant")
	case 5:
		m.jsonName = pick(a, "", "alias", pick(a, memberNames...))
	case 6:
		m.declared = !m.declared
	default:
		m.declared, m.reservesNumber, m.reservesName = false, a.oneIn(2), a.oneIn(2)
	}
}
