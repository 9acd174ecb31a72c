# The named scenarios of the explorer. The module's README explains the notation.
#
#   run        The scenario
#   databases  The databases on which it runs (default: all)
#   snapshot   true to run it only with +snapshot, false only at READ COMMITTED (default: both)
#   stored     The rows that must be stored afterward, such as A2 for the second write of A (default: none)
#   costs      The errors and waits that must occur, from the enum Cost (default: none)
#   faults     The faults that must occur, from the enum Fault (default: none)
scenarios:

  # Contention on a healthy system

  - name: rejects a caller without a wait time
    run: lockedTx{book pause} ; lockedTx{book} ; NONE
    stored: [A1]
    costs: [LOCK_IS_HELD]

  - name: a caller with a wait time sees the commit for which it has waited
    run: waitingTx{book pause} ; waitingTx{book} ; NONE
    stored: [A1, B1]
    costs: [WAIT_FOR_LOCK]

  - name: the next call gets the lock after an asynchronous release
    run: waitingTx{book} lockedTx{book}
    stored: [A1, A2]

  - name: a transaction keeps an unlocked lease until its commit
    run: tx{lease book unlock pause} ; lockedTx{book} ; NONE
    stored: [A1]
    costs: [LOCK_IS_HELD]

  - name: the fencing row protects a transaction whose handle is released
    run: tx{handle{book} pause} ; lockedTx{book} ; NONE
    snapshot: false
    stored: [A1, B1]
    costs: [WAIT_AFTER_RELEASED_HANDLE]

  - name: refuses the commit after a handle was closed without a fencing row
    run: tx{handle{new{book}}}
    stored: [A1]
    costs: [EXPOSED_BY_HANDLE]

  # A lost key

  - name: rolls back after a known loss
    run: run{tx{book pause}} ; run{pause tx{book}} ; KNOWN
    stored: [B1]
    costs: [LOCK_LOST]

  - name: rejects a former holder that does not know of its loss
    run: run{pause tx{book}} ; lockedTx{book} ; SILENT
    stored: [B1]
    costs: [LOCK_LOST]

  - name: rejects a former holder of two resources that has lost one
    run: runBoth{pause tx{book}} ; lockedTx{book} ; SILENT
    stored: [B1]
    costs: [LOCK_LOST]

  - name: rejects a former holder of two resources that has lost the other
    run: runBoth{pause tx{book:b}} ; lockedTx:b{book:b} ; SILENT
    stored: [B1]
    costs: [LOCK_LOST]

  - name: a successor waits for the open transaction of the former holder
    run: lockedTx{book pause} ; lockedTx{book} ; SILENT
    snapshot: false
    stored: [A1, B1]
    costs: [WAIT_FOR_OTHER_HOLDER]

  - name: a successor on InnoDB takes its snapshot after the wait
    run: lockedTx{book pause} ; lockedTx{book} ; SILENT
    databases: [mysql, mariadb]
    snapshot: true
    stored: [A1, B1]
    costs: [WAIT_FOR_OTHER_HOLDER]

  - name: a successor that has only written sees the commit for which it has waited
    run: lockedTx{book pause} ; tx{write lock book unlock} ; SILENT
    databases: [mysql, mariadb]
    stored: [A1, B1, B2]
    costs: [WAIT_FOR_OTHER_HOLDER]

  - name: a late lock leaves the snapshot to the first query, which sees an inner commit
    run: tx{lockedTx{new{book} book}}
    databases: [mysql, mariadb]
    stored: [A1, A2]

  - name: a template whose snapshot predates its wait gets a retryable exception
    run: lockedTx{book pause} ; run{tx{book}} ; SILENT
    databases: [h2, postgresql]
    snapshot: true
    stored: [A1]
    costs: [WAIT_FOR_OTHER_HOLDER, STALE_SNAPSHOT]

  - name: a template that suspends something runs in an aborted transaction
    run: lockedTx{book pause} ; readOnly{run{new{book}}} ; SILENT
    databases: [postgresql]
    snapshot: true
    stored: [A1]
    costs: [WAIT_FOR_OTHER_HOLDER, ABORTED_TEMPLATE]

  # Snapshots

  - name: accepts a snapshot that includes the last commit
    run: lockedTx{book} ; tx{read lockedTx{book}} ; NONE
    stored: [A1, B1]

  # The first transaction lets the library cache the pool's isolation level.
  - name: rejects a stale snapshot at the isolation level that the transaction declares
    run: tx{run{}} snapshotTx{read pause run{book}} ; lockedTx{book} ; NONE
    stored: [B1]
    costs: [STALE_SNAPSHOT]

  # Both transactions of A store the same token, so only the row's version reveals the second.
  - name: rejects a snapshot that predates the last commit of the previous holder
    run: handle{tx{book} pause tx{book}} ; tx{read pause lockedTx{book}} ; NONE
    snapshot: true
    stored: [A1, A2]
    costs: [STALE_SNAPSHOT]

  - name: rejects a snapshot that predates the inner commit of a rolled-back transaction
    run: tx{read pause lockedTx{book}} ; lockedTx!{@new{book} @new{write}} ; NONE
    snapshot: true
    stored: [B1, B2]
    costs: [STALE_SNAPSHOT]

  - name: rejects a snapshot that predates a commit of its own inner transaction
    run: tx{read lockedNew{write} lockedTx{book}}
    snapshot: true
    stored: [A1]
    costs: [OWN_INNER_COMMIT]

  - name: catching a stale snapshot does not save the transaction
    run: tx{read pause try{run{book}} write} ; lockedTx{book} ; NONE
    databases: [postgresql]
    snapshot: true
    stored: [B1]
    costs: [STALE_SNAPSHOT, CONTINUED_AFTER_ERROR]

  # Inner transactions

  - name: an audit record does not wait for the row of the suspended transaction
    run: lockedTx{new{write} book}
    stored: [A1, A2]

  - name: without a snapshot, a transaction sees the booking of its inner transaction
    run: lockedTx{new{book} book}
    snapshot: false
    stored: [A1, A2]

  - name: a locked REQUIRES_NEW method is fenced even if its caller rolls back
    run: tx!{lockedNew{book pause}} ; lockedTx{book} ; SILENT
    databases: [h2, postgresql]
    snapshot: true
    stored: [A1]
    costs: [WAIT_FOR_OTHER_HOLDER, STALE_SNAPSHOT]

  - name: does not keep a lock that was released during a suspension
    run: tx{new{lock book unlock} none{lock unlock} pause} ; lockedTx{book} ; NONE
    stored: [A1, B1]

  - name: refuses a lock from REQUIRES_NEW, whose work stays committed
    run: tx{read new{lock book} run{write} unlock}
    stored: [A1]
    costs: [REFUSAL]

  - name: refuses a lock from NOT_SUPPORTED, but lets annotated methods run until the commit
    run: tx{none{lock} book @tx{@new{unlock write}}}
    stored: [A2]
    costs: [REFUSAL]

  - name: accepts a reentry during a suspension if an outer transaction has the row
    run: lockedTx{book new{none{lock} write unlock}}
    stored: [A1, A2]

  # A large batch gets its gap lock from a page split. An undone insert is the short way to the same wait.
  - name: an inner transaction waits for a gap lock of its caller
    run: tx{write nested!{run:c{}} lockedNew:c{book:c}}
    databases: [mysql]
    snapshot: true
    costs: [OWN_GAP_LOCK]

  # Savepoints

  - name: a reentry stores the token again after a rollback to a savepoint
    run: tx{nested!{lockedTx{book}} pause lockedTx{book}} ; lockedTx{book} ; SILENT
    snapshot: false
    stored: [B1]
    costs: [LOCK_LOST]

  - name: commits a booking that follows a rolled-back one
    run: tx{nested!{lockedTx{book}} lockedTx{book}}
    stored: [A2]

  - name: the commit stores the token again after a rollback to a savepoint
    run: tx{nested!{lock} book pause} unlock ; lockedTx{book} ; SILENT
    snapshot: false
    stored: [B1]
    costs: [LOCK_LOST]

  - name: a rollback to a savepoint keeps the rows that precede it
    run: lockedTx{nested!{run{}} new{write} book}
    stored: [A1, A2]

  # Callbacks

  - name: fences a lock of a beforeCompletion callback
    run: tx{beforeCompletion{run{book pause}}} ; lockedTx{book} ; SILENT
    snapshot: false
    stored: [A1, B1]
    costs: [WAIT_FOR_OTHER_HOLDER]

  - name: a lock of a beforeCompletion callback does not hide the loss of a kept lock
    run: tx{run{book} beforeCompletion{pause run:b{}}} ; run{pause tx{book}} ; KNOWN
    stored: [B1]
    costs: [LOCK_LOST]

  - name: a callback cannot fence a handle during a rollback
    run: handle{tx!{beforeCompletion{book}}}
    costs: [CALLBACK_DURING_ROLLBACK]

  - name: a callback cannot set a savepoint during the rollback after a loss
    run: tx{beforeCompletion{nested{write}} lockedTx{book pause}} ; run{pause tx{book}} ; KNOWN
    stored: [B1]
    costs: [LOCK_LOST, CALLBACK_DURING_ROLLBACK]

  # A transaction that the database ends early

  - name: rolls back the work that follows an ignored deadlock
    run: lockedTx{deadlock book pause} ; lockedTx{book} ; SILENT
    databases: [h2, mysql, mariadb]
    stored: [B1]
    costs: [ENDED_EARLY]

  - name: rolls back the work that follows an ignored deadlock under a handle
    run: handle{tx{book deadlock book pause}} ; lockedTx{book} ; SILENT
    databases: [h2, mysql, mariadb]
    stored: [B1]
    costs: [ENDED_EARLY]

  # Storing the token again at the commit would succeed here, because B has the higher one.
  - name: rolls back a successor whose ignored deadlock has let the former holder in
    run: run{pause tx{book}} ; lockedTx{deadlock book pause} ; SILENT
    databases: [h2, mysql, mariadb]
    snapshot: false
    stored: [A1]
    costs: [LOCK_LOST, ENDED_EARLY]

  - name: rolls back after an ignored deadlock even if the locked call has returned
    run: tx{run{deadlock book pause}} ; lockedTx{book} ; SILENT
    databases: [h2, mysql, mariadb]
    snapshot: false
    stored: [B1]
    costs: [ENDED_EARLY]

  - name: rolls back if an implicit commit has let a successor in
    run: lockedTx{ddl book pause} ; lockedTx{book} ; SILENT
    databases: [h2, mysql, mariadb]
    stored: [B1]
    costs: [ENDED_EARLY]

  - name: accepts an implicit commit without a successor
    run: lockedTx{ddl book}
    stored: [A1]

  # Faults outside the guarantee. If one of these scenarios changes, so must the documentation.

  - name: rule 1, a second transaction causes a duplicate without any rival
    run: tx{lockedTx{new{book} book}}
    databases: [h2, postgresql]
    snapshot: true
    stored: [A1, A2]
    faults: [LOST_UPDATE, CHANGED_RESULT]

  - name: rule 1, a successor misses the commit of a second transaction
    run: lockedTx!{pause new{book}} ; lockedTx{book} ; SILENT
    databases: [postgresql]
    snapshot: true
    stored: [A1, B1]
    costs: [WAIT_FOR_OTHER_HOLDER]
    faults: [LOST_UPDATE]

  - name: rule 2, the commit after a DDL statement leaves no trace in the table
    run: lockedTx{ddl pause book} ; tx{read pause run{book}} ; NONE
    databases: [h2, mysql, mariadb]
    snapshot: true
    stored: [A1, B1]
    faults: [LOST_UPDATE]

  - name: rule 2, a DDL statement makes isRolledBack() unreliable
    run: lockedTx{book ddl pause} ; lockedTx{book} ; KNOWN
    databases: [h2, mysql, mariadb]
    stored: [A1, B1]
    costs: [LOCK_LOST]
    faults: [STORED_DESPITE_ROLLBACK]

  - name: a Lock that outlives a rolled-back NESTED block is not fenced
    run: tx{nested!{lock} book pause unlock} ; lockedTx{book} ; SILENT
    stored: [A1, B1]
    costs: [LOCK_LOST]
    faults: [LOST_UPDATE]

  # The database sees no deadlock, because it does not know that A's outer transaction waits for the inner one.
  - name: two locks in opposite orders wait forever after Redis has lost both keys
    run: lockedTx{pause lockedNew:b{book:b}} ; lockedTx:b{run{book}} ; SILENT
    databases: [postgresql, mysql, mariadb]
    snapshot: false
    stored: [B1]
    faults: [UNEXPECTED_WAIT]
