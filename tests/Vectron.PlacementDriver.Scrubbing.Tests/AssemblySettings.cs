// Many tests wait for their workers, so two classes run at a time.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
