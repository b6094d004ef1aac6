internal import CarillonTelemetry

/// One value that a node reports about itself: a field of its status document, and possibly a Prometheus series.
struct Metric: Sendable {
    /// What the field holds, which decides the kind of its Prometheus metric.
    enum Kind: Sendable, Equatable {
        /// A number that only grows until the node restarts.
        case counter
        /// A number that goes up and down.
        case gauge
        /// A duration in milliseconds. The metric is in seconds, rounded up, and merged series keep the highest value.
        case age
        /// True or false; 1 or 0 in the metric.
        case flag
        /// Pairs of a bucket's upper bound in microseconds and the count in that bucket alone.
        case histogram
        /// An object of counters. The metric has their names in this label.
        case counters(label: String)
        /// A list of health conditions, each of which counts 1 in the metric.
        case conditions
    }

    /// The field's name in the status document.
    let member: String
    let kind: Kind
    let help: String
    /// Nil for a metric that only the status document has.
    let series: Series?
}

/// A metric's name and labels in Prometheus. Series that share a name have different labels and the same help text.
struct Series: Sendable, ExpressibleByStringLiteral {
    let name: String
    /// The help text; nil to use that of the `Metric`.
    let help: String?
    let labels: [MetricLabel]

    init(_ name: String, help: String?, _ labels: [MetricLabel]) {
        (self.name, self.help, self.labels) = (name, help, labels)
    }

    init(stringLiteral name: String) { self.init(name, help: nil, []) }
}

/// One component of the path from the root of the status document to a group of metrics.
struct MetricStep: Sendable, ExpressibleByStringLiteral {
    let member: String
    /// For a list, the labels that tell its elements apart and the fields that hold their values. Nil for an object.
    let keys: [(label: String, member: String)]?

    init(each member: String, by keys: [(label: String, member: String)]) { (self.member, self.keys) = (member, keys) }

    init(stringLiteral member: String) { (self.member, keys) = (member, nil) }
}

/// The metrics of one object of the status document, or of every element of a list.
struct MetricGroup: Sendable {
    let path: [MetricStep]
    let metrics: [Metric]
}
