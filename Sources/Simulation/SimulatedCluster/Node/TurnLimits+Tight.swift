internal import CarillonPipeline

extension TurnLimits {
    /// Limits that a world reaches. Two tokens are a large audience, and a few requests or frames fill a turn.
    static let tight: TurnLimits = {
        var limits = TurnLimits()
        (limits.requestsMax, limits.requestsPerStep, limits.largeBatch) = (4, 2, 2)
        (limits.dataBytesMax, limits.forwardsMax, limits.reportsMin) = (2_048, 2, 1)
        (limits.smallAudienceMax, limits.pieceMax, limits.piecesPerTurn) = (1, 2, 4)
        (limits.largeOffersMax, limits.shortPieceMax, limits.spacedTurnsMin) = (1, 2, 3)
        return limits
    }()
}
