import CarillonPrimitives

/// A step of the owner's turn, together with the time at which it needs one.
struct TurnStep: Sendable {
    let run: @Sendable (OwnerCore) -> Void
    /// When the step is due, or `.distantFuture`. Nil for a step that can wait for a turn with another cause.
    let deadline: (@Sendable (OwnerCore) -> BootTime)?
    /// The step neither runs nor asks for a turn unless `Releaser.mayRelease`.
    let releases: Bool

    init(
        releases: Bool = false, _ run: @escaping @Sendable (OwnerCore) -> Void,
        due deadline: (@Sendable (OwnerCore) -> BootTime)? = nil
    ) {
        self.run = run
        self.deadline = deadline
        self.releases = releases
    }
}
