// Most tests wait for real processes, so two classes run at a time. Those that share a cluster run one after another.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
