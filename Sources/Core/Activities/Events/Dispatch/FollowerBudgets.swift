/// What is known of the budgets of the phones on a key's channels. A broadcast cannot spare one of them.
package enum FollowerBudgets {
    /// Each has reported that frequent updates are on.
    case large
    /// At least one has reported that they are off.
    case small
    case unknown
}
