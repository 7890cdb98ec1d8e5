// Some tests run clusters of real processes, so run one at a time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
