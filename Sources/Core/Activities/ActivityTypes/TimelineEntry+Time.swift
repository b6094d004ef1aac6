package import CarillonPrimitives
package import Wire

extension TimelineEntry {
    /// When the entry is due.
    package var dueAt: WallTime { WallTime(milliseconds: atMilliseconds) }
}
