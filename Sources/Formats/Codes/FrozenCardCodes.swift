/// The codes for cards that no push reaches. Both are warnings, because the cluster itself works.
extension Code {
    /// A warning: a `put` or `end` was accepted, but some of the activity's cards cannot get it.
    public static let cardsNotReached = Code(
        "CRL-P183", "cards-not-reached",
        "Some cards no longer change, because their channel was lost or the app registers no update tokens.",
        "Run `carillon why` with the activity's name. It prints how many, and what repairs them.")

    /// An activity has cards on a lost channel, or cards of an app that registers no update tokens.
    public static let cardsFrozen: Code = condition(
        260, "cards-frozen",
        "Some cards no longer change, because their channel was lost or the app registers no update tokens.",
        "Run carillon why NAME for the number of cards and their repair.", isWarning: true)
}
