// Some tests run clusters of real processes, so run the tests one at a time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
