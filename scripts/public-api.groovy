// Removes from japicmp's results the changes that a minor release may make.
// See "Public API" in docs/reference/compatibility.md.

import japicmp.model.JApiChangeStatus

// Only the names of these classes are API.
def nameOnly = ~/.*AutoConfiguration|autoconfigure\.RedlockProperties/

// These records can gain components.
def growingRecords = ~/event\..*|LockInfo/

// Applications do not implement these interfaces, so they can gain methods.
def growingInterfaces = ~/Redlock([$]Builder)?|LockHandle|LeaderElection|Distributed\w+|event\.RedlockEvent/

jApiClasses.each { type ->
	def name = type.fullyQualifiedName - 'io.github.redlock.'
	if (name ==~ nameOnly) {
		[type.constructors, type.methods, type.fields]*.clear()
	}
	if (name ==~ growingRecords) {
		type.constructors.clear()
	}
	if (name ==~ growingInterfaces) {
		type.methods.removeAll { it.changeStatus == JApiChangeStatus.NEW }
	}
	// A new annotation attribute is compatible if it has a default value.
	type.methods.removeAll {
		it.changeStatus == JApiChangeStatus.NEW && it.newMethod.get().methodInfo2.getAttribute('AnnotationDefault')
	}
}
return jApiClasses
