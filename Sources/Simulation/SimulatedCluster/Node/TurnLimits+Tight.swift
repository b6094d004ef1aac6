internal import CarillonPipeline

extension TurnLimits {
    /// Limits that a world reaches. Two tokens are a large audience, and a few requests or frames fill a turn.
    static let tight: TurnLimits = {
        var limits = TurnLimits()
        limits.requestsMax = 4
        limits.requestsPerStep = 2
        limits.largeBatch = 2
        limits.dataBytesMax = 2_048
        limits.forwardsMax = 2
        limits.reportsMin = 1
        limits.smallAudienceMax = 1
        limits.pieceMax = 2
        limits.piecesPerTurn = 4
        limits.largeOffersMax = 1
        limits.shortPieceMax = 2
        limits.spacedTurnsMin = 3
        return limits
    }()
}
