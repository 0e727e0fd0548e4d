owner: "@ledger"
topic: ledger.entries
description: One entry of a transfer was posted to an account.
