import CarillonActivityTypes
import CarillonCards
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Measures each `Capacity` of an owner. Where apps share one, the ceiling is that of the app which has the most. Only
/// the registry's owner reports what is the same on all nodes.
struct FillingSurvey {
    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let cards: CardLayer

    private var settings: OwnerSettings { context.settings }
    private var keys: KeyTable { events.keys.states }
    private var speaksForCluster: Bool { context.shards.owns(Shard.registry) }

    var all: [Filling] {
        let mostTokensOfApp: Int = settings.apps.indices.map { events.tokens.heldCount(app: UInt16($0)) }.max() ?? 0
        let quotas = settings.quotas.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        let ofProducers: [Filling] = quotas.flatMap { name, quota in
            Capacity.allCases.compactMap { capacity in
                quota.limits[capacity].flatMap { filling(capacity, of: name, most: $0, mostTokensOfApp) }
            }
        }
        return ofNode(mostTokensOfApp) + cards.fillings + (speaksForCluster ? ofCluster : []) + ofProducers
    }

    private func ofNode(_ mostTokensOfApp: Int) -> [Filling] {
        let tokens: UpdateTokens = events.tokens
        let mostKeys: Int = min(keys.countsByApp.largest, keys.countsByCreator.largest ?? .max)
        return [
            context.filling(.keys, count: keys.count, own: mostKeys, most: settings.keysMax),
            context.filling(
                .updateTokens, count: tokens.active.count + tokens.quarantine.count, own: mostTokensOfApp,
                most: settings.tokensMax),
            tokens.largeActivities.filling(.activityTokens, most: settings.tokensPerActivityMax) {
                $0.wholeTokenCount(of: $0.instance)
            },
        ]
    }

    private var ofCluster: [Filling] {
        let channels: [Filling] = settings.apps.map {
            Filling(.appChannels, of: $0, count: events.keys.channelCounts[$0] ?? 0, most: settings.channelsPerAppMax)
        }
        return channels + [
            Filling(.deviceTokens, count: registry.table.load, most: settings.deviceTokensMax),
            Filling(.signOuts, count: registry.signOuts.all.count, most: settings.deviceTokensMax),
        ]
    }

    private func filling(_ capacity: Capacity, of producer: [UInt8], most: Int, _ mostTokensOfApp: Int) -> Filling? {
        let name: String = String(decoding: producer, as: UTF8.self)
        return switch capacity {
        case .producerKeys:
            context.filling(
                capacity, of: producer, count: keys.countsByCreator[producer], own: keys.countsByApp.largest, most: most
            )
        case .producerTokens:
            context.filling(
                capacity, of: producer, count: events.tokens.tokenCount(of: producer), own: mostTokensOfApp, most: most)
        case .producerStarts: cards.filling(of: producer, most: most)
        case .producerDevices where speaksForCluster:
            Filling(capacity, of: name, count: registry.table.holdings[producer], most: most)
        case .producerChannels where speaksForCluster:
            Filling(capacity, of: name, count: events.keys.channels.countsByProducer[producer], most: most)
        default: nil
        }
    }
}
