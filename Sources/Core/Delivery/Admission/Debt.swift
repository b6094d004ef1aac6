/// What an app owes for audiences that were larger than its whole burst, in millionths of a token.
///
/// No bucket could ever pay for such an audience in advance, so it is released on credit. There are two loans. One is
/// for any event in its turn. The other is for an urgent event, so that a goal does not wait for the debt of a clock
/// tick. They are repaid side by side, so a small loan is soon free again however large the other is.
struct Debt: Hashable, Sendable {
    /// Which of the two loans is meant.
    enum Loan: Sendable { case inTurn, outOfTurn }

    private var inTurn: Int64 = 0
    private var outOfTurn: Int64 = 0

    var total: Int64 { inTurn + outOfTurn }

    /// How much of a loan has to be repaid before it can be taken again.
    func left(of loan: Loan) -> Int64 { loan == .inTurn ? inTurn : outOfTurn }

    /// Takes a loan that is free, for `cost` whole tokens.
    mutating func borrow(_ cost: Int, as loan: Loan) {
        if loan == .inTurn { inTurn = TokenBucket.micro(cost) } else { outOfTurn = TokenBucket.micro(cost) }
    }

    /// Repays up to `amount`, half for each loan as far as both need it, and returns what was not needed.
    @discardableResult mutating func repay(_ amount: Int64) -> Int64 {
        let first = min(inTurn, max(amount / 2, amount - outOfTurn))
        let second = min(outOfTurn, amount - first)
        inTurn -= first
        outOfTurn -= second
        return amount - first - second
    }
}
