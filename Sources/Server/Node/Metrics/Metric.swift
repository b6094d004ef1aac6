internal import CarillonTelemetry

/// One number that a node tells of itself: a member of its status document, and perhaps a Prometheus series.
struct Metric: Sendable {
    /// What the member holds, and so what kind of metric it makes.
    enum Kind: Sendable, Equatable {
        /// A number that only grows, until the node ends.
        case counter
        /// A number that goes up and down.
        case gauge
        /// Milliseconds. The metric has seconds, rounded up, and the highest of the series that are merged.
        case age
        /// True or false; 1 or 0 in the metric.
        case flag
        /// Pairs: so many took at most so many microseconds, and more than the pair before says.
        case histogram
        /// An object of counters. The metric has their names in this label.
        case counters(label: String)
        /// A list of health conditions, each of which counts 1 in the metric.
        case conditions
    }

    /// The name in the status document.
    let member: String
    let kind: Kind
    let help: String
    /// Nil for a metric that only the status document has.
    let series: Series?
}

/// What Prometheus calls a metric. Metrics that share a name differ in their labels, and have a help text in common.
struct Series: Sendable, ExpressibleByStringLiteral {
    let name: String
    /// Nil: that of the metric.
    let help: String?
    let labels: [MetricLabel]

    init(_ name: String, help: String?, _ labels: [MetricLabel]) {
        (self.name, self.help, self.labels) = (name, help, labels)
    }

    init(stringLiteral name: String) { self.init(name, help: nil, []) }
}

/// One step on the way from the top of the status document to some metrics.
struct MetricStep: Sendable, ExpressibleByStringLiteral {
    let member: String
    /// For a list: the labels that tell its elements apart, and the members that hold their values. Nil for an object.
    let keys: [(label: String, member: String)]?

    init(each member: String, by keys: [(label: String, member: String)]) { (self.member, self.keys) = (member, keys) }

    init(stringLiteral member: String) { (self.member, keys) = (member, nil) }
}

/// The metrics of one object of the status document, or of every element of a list.
struct MetricGroup: Sendable {
    let path: [MetricStep]
    let metrics: [Metric]
}
