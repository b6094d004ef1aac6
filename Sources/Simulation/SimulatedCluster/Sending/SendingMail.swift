internal import CarillonDelivery

/// A message from a node's core to its sending loop. Messages are processed in order.
enum SendingMail: Sendable {
    case offers([LaneOffer])
    case withdraw([UInt64])
    case lease(SendingLease)
}

/// What a node's sending loop wants done.
enum SendingEffect: Sendable {
    case report([LaneReport])
    /// Requests were chosen: flush soon.
    case chosen
    /// Bytes leave for APNs.
    case write(PushRequest)
    /// A request has reached FCM.
    case android(PushRequest)
    case connect(LinkID)
    case close(LinkID)
    case ping(LinkID)
}
