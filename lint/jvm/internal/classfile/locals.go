package classfile

// readLocalNames returns the names of a constructor's parameters in its table of local variables.
// A parameter that the table lacks has the name "".
func (m *Method) readLocalNames() (names []string) {
	r := &reader{data: m.code}
	r.bytes(4)          // the sizes of the stack and of the variables
	r.bytes(r.u4())     // the instructions
	r.bytes(8 * r.u2()) // the exception handlers
	bySlot := map[int]string{}
	m.Class.attributes(r, func(attribute string, table *reader) {
		if attribute != "LocalVariableTable" {
			return
		}
		for range table.count() {
			table.bytes(4) // the range of instructions
			name := m.Class.pool.text(table, table.u2())
			table.u2() // the descriptor
			bySlot[table.u2()] = name
		}
	})
	parameters, _ := Types(m.Descriptor)
	slot := 1 // after this
	for _, parameter := range parameters {
		names = append(names, bySlot[slot])
		slot += Slots(parameter)
	}
	return names
}
