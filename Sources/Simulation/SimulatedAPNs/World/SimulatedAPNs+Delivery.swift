internal import CarillonRandomness
internal import LiveActivity

/// Delivers accepted messages to devices, or stores them for devices that are offline.
extension SimulatedAPNs {
    /// Sends a message to a channel's online followers. Offline followers later get the stored message, if there is
    /// one.
    mutating func fanOut(_ message: Message, _ channel: Channel, _ now: Int64) {
        var missed = 0
        let isDirect =
            faults.reorderMilliseconds == 0 && faults.lostOneIn == 0 && rules.phones.delayMilliseconds(of: message) == 0
        for index in channel.followers {
            guard devices[activities[index].device].isOnline else {
                missed += 1
                continue
            }
            activities[index].offered = message.sequence
            if isDirect, !isDisplaceable(message, forActivity: index, now) {
                arrive(message, atActivity: index, now)
            } else {
                dispatch(Delivery(target: .activity(index), message: message), now)
            }
        }
        if channel.policy == .none || channel.stored !== message { counters.missedOffline += missed }
    }

    /// Sends a delivery to a device, or stores it while the device is offline (one per bundle ID, Docs/APNs.md section
    /// 6).
    mutating func send(_ delivery: Delivery, to device: Int, _ inquiry: Inquiry) {
        guard !devices[device].isOnline else { return dispatch(delivery, inquiry.now) }
        let limit = inquiry.now + Limits.pushStoredMilliseconds
        let until = min(inquiry.expirationMilliseconds ?? limit, limit)
        guard until > inquiry.now else {
            counters.missedOffline += 1
            return
        }
        let bundle = inquiry.app?.bundleID ?? ""
        let stored = StoredPush(bundleID: bundle, delivery: delivery, untilMilliseconds: until)
        if let place = devices[device].stored.firstIndex(where: { $0.bundleID == bundle }) {
            devices[device].stored[place] = stored
            counters.storedOverwritten += 1
        } else if devices[device].stored.count < Limits.storedPerDevice {
            devices[device].stored.append(stored)
        } else {
            counters.lost += 1
        }
    }

    /// Delivers at once, unless the priority is low or a fault delays or drops the delivery.
    mutating func dispatch(_ delivery: Delivery, _ now: Int64) {
        if faults.lostOneIn > 0, random.below(Int64(faults.lostOneIn)) == 0 {
            counters.lost += 1
            return
        }
        var delay = rules.phones.delayMilliseconds(of: delivery.message)
        var delivery = delivery
        if case .activity(let index) = delivery.target, isDisplaceable(delivery.message, forActivity: index, now) {
            devices[activities[index].device].lastLowPriority = (delivery.message.sequence, index)
            delivery.isDisplaceable = true
            delay = max(delay, PhoneProfile.lowPriorityWaitMilliseconds)
        }
        guard faults.reorderMilliseconds > 0 || delay > 0 else { return arrive(delivery, now) }
        guard underWay.count < Limits.deliveriesUnderWay else {
            counters.lost += 1
            return
        }
        delivery.isOnPhone = delay > 0
        underWay.push(delivery, due: now + delay + random.below(faults.reorderMilliseconds + 1))
    }

    private func isDisplaceable(_ message: Message, forActivity index: Int, _ now: Int64) -> Bool {
        let device: Int = activities[index].device
        return message.timing.isLowPriority && devices[device].profile.keepsLastLowPriority ?? rules.phones.isRealistic
            && runningCardCount(on: device, now) > 1
    }

    /// A delivery reaches its device, if that is still online.
    mutating func arrive(_ delivery: Delivery, _ now: Int64) {
        switch delivery.target {
        case .activity(let index):
            guard delivery.isOnPhone || devices[activities[index].device].isOnline else {
                counters.missedOffline += 1
                return
            }
            let message = delivery.message
            let device = activities[index].device
            if delivery.isDisplaceable, let last = devices[device].lastLowPriority, last.sequence > message.sequence,
                last.activity != index
            {
                counters.lost += 1
                return
            }
            arrive(message, atActivity: index, now)
        case .start(let token): begin(delivery, token, now)
        case .banner(let device):
            counters.delivered += 1
            guard delivery.isOnPhone || devices[device].isOnline, delivery.message.alertIdentity != nil else { return }
            devices[device].banners += 1
            devices[device].lastBanner = delivery.message
        }
    }

    private mutating func arrive(_ message: Message, atActivity index: Int, _ now: Int64) {
        guard admit(message, toActivity: index, now) else { return }
        activities[index].doubts = message.doubts
        switch reading(of: message, on: activities[index].device, now) {
        case .shows: apply(message, toActivity: index, now)
        case .showsSilently: apply(message.silenced, toActivity: index, now)
        case .holds: activities[index].awaitingUnlock = message
        case .drops: counters.lost += 1
        }
    }

    /// Applies what a strict phone has held back.
    package mutating func unlock(device: Int, now: Int64) {
        for index in devices[device].activities {
            guard let message = activities[index].awaitingUnlock.take(),
                message.sequence > activities[index].shown?.sequence ?? 0
            else { continue }
            apply(message, toActivity: index, now)
        }
    }

    private func reading(of message: Message, on device: Int, _ now: Int64) -> StrictReading {
        guard devices[device].profile.isStrict ?? rules.phones.isStrict else { return .shows }
        return StrictReading(message.doubts(onArrivalAt: now), isStart: message.event == .start)
    }

    private mutating func apply(_ message: Message, toActivity index: Int, _ now: Int64) {
        let reading: TimestampReading? = faults.sabotage == .reorder ? nil : rules.readings.timestamps
        let alertsBefore = activities[index].alerts
        activities[index].receive(message, obeying: reading, nowMilliseconds: now, counting: &counters)
        guard faults.sabotage == .doubleRing, activities[index].alerts > alertsBefore,
            let alertIdentity = message.alertIdentity
        else { return }
        activities[index].showAlert(alertIdentity, &counters)
    }

    /// A push-to-start arrives: a new activity, if the device can have one.
    private mutating func begin(_ delivery: Delivery, _ token: String, _ now: Int64) {
        counters.delivered += 1
        guard case .start(let device, _)? = tokens[token]?.kind else { return counters.startsDropped += 1 }
        devices[device].doubts = delivery.message.doubts(onArrivalAt: now)
        let reading: StrictReading = reading(of: delivery.message, on: device, now)
        guard let order = delivery.start, let timestamp = delivery.message.timestampSeconds,
            admitStart(on: device, now), reading != .drops,
            delivery.message.verdict(for: order.schema).decodes, let way = way(of: order),
            let index = add(
                Activity(device: device, bundleID: order.bundleID, way: way, schema: order.schema), now)
        else {
            counters.startsDropped += 1
            devices[device].droppedStarts += 1
            return
        }
        counters.started += 1
        activities[index].attributes = order.attributes
        let message: Message = reading == .shows ? delivery.message : delivery.message.silenced
        activities[index].begin(message, timestamp: timestamp, nowMilliseconds: now, counting: &counters)
    }

    /// How the new activity gets its updates; nil when its channel does not exist.
    private mutating func way(of order: StartOrder) -> Activity.Way? {
        switch order.input {
        case .token:
            guard tokens.count < Limits.tokens else { return nil }
            let token = random.deviceToken(byteCount: 32)
            issuedTokens.append(token)
            return .token(token)
        case .channel(let id): return channels[id]?.bundleID == order.bundleID ? .channel(id) : nil
        }
    }
}
