// The tests start their own processes and measure timings, so they run one at a time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
