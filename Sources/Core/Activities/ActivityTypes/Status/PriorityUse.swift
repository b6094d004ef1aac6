/// One app's events of priority 10 on this node.
package struct PriorityUse: Hashable, Sendable {
    /// Events sent at priority 10.
    package var sent: UInt64 = 0
    /// Plain updates that were lowered to priority 5, because their key had reached `priority_10_per_hour`.
    package var demoted: UInt64 = 0
    /// The most priority-10 events that any single key has sent in its current hour.
    package var busiestCount: Int = 0
    /// The name of the key that has `busiestCount`; empty if there is none.
    package var busiestName: String = ""

    package init() {}
}
