extension RequestHeaders {
    /// The name of `StoragePolicy` in 0.1.
    @available(*, deprecated, renamed: "LiveActivity.StoragePolicy")
    public typealias StoragePolicy = LiveActivity.StoragePolicy
}
