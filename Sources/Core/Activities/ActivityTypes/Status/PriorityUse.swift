/// One app's events of priority 10 on this node.
package struct PriorityUse: Hashable, Sendable {
    /// Events sent at priority 10.
    package var sent: UInt64 = 0
    /// Plain updates sent at 5 because their key had used its allowance.
    package var demoted: UInt64 = 0
    /// The highest count of one key in its current hour.
    package var busiestCount: Int = 0
    /// The name of that key; empty if there is none.
    package var busiestName: String = ""

    /// All zero.
    package init() {}
}
