internal import CarillonActivityTypes
internal import CarillonConfiguration
internal import CarillonGateway
internal import Wire

extension Settings {
    var limitsFollowingMemory: Set<Capacity> {
        Set([Capacity.keys, .updateTokens, .topicStarts].filter { !limits.fixed.contains($0.rawValue) })
    }

    /// A producer's limit stays as it is below a node's limit that is set, or that producer could use up the latter.
    var quotas: [[UInt8]: ProducerQuota] {
        let keys: Set<Capacity> = limitsFollowingMemory.contains(.keys) ? [.producerKeys] : []
        let tokens: Set<Capacity> =
            limitsFollowingMemory.contains(.updateTokens) ? [.producerTokens, .producerStarts] : []
        let phones = ProducerQuota(
            [.producerKeys: CallerLimits(phonesOf: self).names], followingMemory: keys)
        var quotas: [[UInt8]: ProducerQuota] = [Array(ProducerProtocol.phoneCaller.utf8): phones]
        for producer in producers {
            let own: ProducerLimits = producer.limits
            var quota = ProducerQuota([
                .producerKeys: own.names, .producerTokens: own.updateTokens, .producerStarts: own.updateTokens,
                .producerDevices: own.deviceTokens, .producerChannels: own.channels,
            ])
            if !own.fixed.contains("names") { quota.followingMemory.formUnion(keys) }
            if !own.fixed.contains("update_tokens") { quota.followingMemory.formUnion(tokens) }
            quotas[Array(producer.name.utf8)] = quota
        }
        return quotas
    }
}
