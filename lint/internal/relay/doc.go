// Package relay analyses outbox relays. An outbox is a table of events that wait to be published,
// and a relay is the loop that publishes them:
//
//	rows := db.Query("SELECT … FROM outbox WHERE sent_at IS NULL") // the read
//	for … {
//		producer.Send(row)                                           // the publish
//		db.Exec("UPDATE outbox SET sent_at = now() WHERE id = $1", …) // the mark
//	}
//
// A row is pending while the read returns it, and done afterwards. A mark is the update or delete that makes
// a row done. A claim only reserves a row for one relay. A cleanup deletes old rows that are done.
//
// The package also reads the SQL of other writes, to tell whether a repeat does harm.
package relay
