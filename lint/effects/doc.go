// Package effects is internal to evctl: it summarizes the side effects of each function of
// a package, in order. The effects are database writes, publishes, acknowledgements, and
// the calls that may lead to more. Call [Summarize] with a package that package load has
// type-checked.
//
// A summary holds no types and no syntax. A summary is data, keyed by the names of functions
// and types, so that it can be cached and joined with the summaries of other packages. This package
// resolves no interface, follows no call and reports no finding; packages link and rules do that.
//
// # Terms
//
//   - The catalogue (package catalog) lists the effects of library functions. A role, such as tx or
//     topic, is the meaning that the catalogue gives to an argument.
//   - Own code is summarized: the repository, and the dependencies whose bodies are loaded.
//     All other code is a library.
//   - A site is a call or another operation that rules look at. A note is a named fact on a site
//     (package note). A hint is a site with only a note, which a long function may omit.
//   - A [Value] is the abstract value of an expression. Its parts are the values that it is built from.
//   - A slot is a field, a package variable, a parameter or a result. A [Flow] is an assignment
//     to a slot or to an interface type. The linker (package link) resolves dynamic calls by the flows.
//   - pavedroad is evctl's own library of idempotency middleware, outbox and inbox.
//
// # One function in three forms
//
// A summary holds each function in three forms, and each form answers one kind of question.
// The sections below show the forms of this function, in which Bus is an interface:
//
//	func Place(tx *sql.Tx, bus Bus, id string) error {
//		if id == "" {
//			id = rand.Text()
//		}
//		_, err := tx.Exec("INSERT INTO orders VALUES ($1)", id)
//		if err != nil {
//			return err
//		}
//		return bus.Publish("order-" + id)
//	}
//
// # Steps: which call may run after which?
//
// [Func.Body] is the control flow, reduced to calls, branches, loops and exits. [Func.Sites] holds
// the call sites, which are numbered here. The catalogue gives a library's call its effect, such as query,
// and names the arguments that matter. An if statement has two arms, even if one arm is empty.
//
//	shop.Place
//	  arm
//	    0: crypto/rand.Text new-id
//	  arm
//	  1: (*database/sql.Tx).Exec query sql="INSERT INTO orders VALUES ($1)" tx=param0
//	  arm error of [1]
//	    exit
//	  arm
//	  2: shop.Bus Publish(string)(error)
//	  exit
//
// Package link resolves site 2 to the implementations of Bus. If an implementation publishes, the steps
// show that the publish follows the write at site 1, on the path where the write succeeded.
//
// # Wiring: exactly which object is used?
//
// [Func.Wiring] is a simplified syntax tree (lint/internal/wiring) that an abstract interpreter can
// execute. A node is printed as Op:Name/Sort(Kids). The dump leaves out the Block nodes and the sort Data.
//
//	Literal:shop.Place [tx bus id]
//	  Branch Operator:==(Var:id, Text:"")
//	    Assign(Var:id, Call(Func:crypto/rand.Text))
//	  Define:_(Nil)
//	  Define:err(Nil)
//	  Assign(Var:_, Var:err, Call(Func:(*database/sql.Tx).Exec/Driver(Var:tx/Tx), Text:"INSERT INTO orders VALUES ($1)", Var:id), Result)
//	  Branch Operator:!= nil(Var:err)
//	    Return:failed(Var:err)
//	  Return(Call(Method:Publish(Var:bus), Operator:+(Text:"order-", Var:id)))
//
// lint/internal/transaction executes the tree, starting at a caller, to find the transaction that tx holds
// at the write. lint/internal/cover executes such trees to find the middleware of each route.
//
// # Lineage: where does a value come from?
//
// [Func.Lineage] is a def-use graph (lint/internal/lineage). An arrow points from the inputs of a node,
// and # numbers an operand or a result; operand 0 is the receiver. A Choice or a Block covers the
// nodes before its "until".
//
//	0: Zero
//	1: Param "shop.Place" #1
//	2: Param "shop.Place" #2
//	3: Param "shop.Place" #3
//	4: Mix Blend <- [3 0]
//	5: Choice until 11 with [4]
//	6: Guard with [3]
//	7: Block until 10
//	8: Call "rand.Text" Random <- [0]
//	9: Result #0 <- [8]
//	10: Default <- [9 3]
//	11: Const "INSERT INTO orders VALUES ($1)"
//	12: Box <- [10]
//	13: Mix List <- [12]
//	14: Call "sql.Exec" Pure <- [1 11 13]
//	15: Result #0 <- [14]
//	16: Result #1 <- [14]
//	17: Mix "(failure)" Blend <- [16 0]
//	18: Choice until 27 with [17]
//	19: Block until 20
//	20: Const "order-"
//	21: Mix Concat <- [20 10]
//	22: Call "Publish" Opaque <- [2 21]
//	23: After #0 <- [2 22]
//	24: Result #0 <- [22]
//	25: Return "shop.Place" #0 <- [16 24]
//	26: Exit "shop.Place" #2 <- [23]
//
// lint/internal/trace follows the arrows backwards, and across calls. The argument of Publish is node 21,
// which joins a constant with node 10. Node 10 is the parameter id or, by default, a random text.
// So a caller that retries without an id publishes another key in each attempt.
package effects
