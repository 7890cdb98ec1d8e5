// These tests spend most of their time waiting for timers and nodes, so run several in parallel.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
