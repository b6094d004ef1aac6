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
struct UsageSurvey {
    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let cards: CardLayer

    private var settings: OwnerSettings { context.settings }
    private var keys: KeyTable { events.keys.states }
    private var speaksForCluster: Bool { context.shards.owns(Shard.registry) }

    var all: [CapacityUsage] {
        let mostTokensOfApp: Int = settings.apps.indices.map { events.tokens.heldCount(app: UInt16($0)) }.max() ?? 0
        let quotas = settings.quotas.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        let ofProducers: [CapacityUsage] = quotas.flatMap { name, quota in
            Capacity.allCases.compactMap { capacity in
                quota.limits[capacity].flatMap { usage(capacity, of: name, most: $0, mostTokensOfApp) }
            }
        }
        return ofNode(mostTokensOfApp) + cards.usages + (speaksForCluster ? ofCluster : []) + ofProducers
    }

    private func ofNode(_ mostTokensOfApp: Int) -> [CapacityUsage] {
        let tokens: UpdateTokens = events.tokens
        let mostKeys: Int = min(keys.countsByApp.largest, keys.countsByCreator.largest ?? .max)
        return [
            context.usage(.keys, count: keys.count, own: mostKeys, most: settings.keysMax),
            context.usage(
                .updateTokens, count: tokens.active.count + tokens.quarantine.count, own: mostTokensOfApp,
                most: settings.tokensMax),
            tokens.largeActivities.usage(.activityTokens, most: settings.tokensPerActivityMax) {
                $0.wholeTokenCount(of: $0.instance)
            },
        ]
    }

    private var ofCluster: [CapacityUsage] {
        let channels: [CapacityUsage] = settings.apps.map {
            CapacityUsage(
                .appChannels, of: $0, count: events.keys.channelCounts[$0] ?? 0, most: settings.channelsPerAppMax)
        }
        return channels + [
            CapacityUsage(.deviceTokens, count: registry.table.load, most: settings.deviceTokensMax),
            CapacityUsage(.signOuts, count: registry.signOuts.all.count, most: settings.deviceTokensMax),
        ]
    }

    private func usage(_ capacity: Capacity, of producer: [UInt8], most: Int, _ mostTokensOfApp: Int) -> CapacityUsage?
    {
        let name = String(decoding: producer, as: UTF8.self)
        return switch capacity {
        case .producerKeys:
            context.usage(
                capacity, of: producer, count: keys.countsByCreator[producer], own: keys.countsByApp.largest, most: most
            )
        case .producerTokens:
            context.usage(
                capacity, of: producer, count: events.tokens.tokenCount(of: producer), own: mostTokensOfApp, most: most)
        case .producerStarts: cards.usage(of: producer, most: most)
        case .producerDevices where speaksForCluster:
            CapacityUsage(capacity, of: name, count: registry.table.producerUsage[producer], most: most)
        case .producerChannels where speaksForCluster:
            CapacityUsage(capacity, of: name, count: events.keys.channels.countsByProducer[producer], most: most)
        default: nil
        }
    }
}
