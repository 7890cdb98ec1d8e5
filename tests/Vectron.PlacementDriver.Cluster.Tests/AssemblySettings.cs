// The tests start their own processes and measure timings, so run one at a time.
[assembly: CollectionBehavior(DisableTestParallelization = true)]
