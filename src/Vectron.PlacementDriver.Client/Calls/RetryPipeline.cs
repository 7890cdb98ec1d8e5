using Polly;
using Polly.Retry;

namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>The backoff of calls and watches.</summary>
internal static class RetryPipeline
{
    /// <summary>Creates a pipeline that retries until it is cancelled, so that an election cannot outlast it.</summary>
    public static ResiliencePipeline Create(
        PlacementDriverClientOptions options, TimeProvider time, Predicate<RetryPredicateArguments<object>> shouldRetry)
    {
        var strategy = new RetryStrategyOptions
        {
            MaxRetryAttempts = int.MaxValue,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            Delay = options.InitialBackoff,
            MaxDelay = options.MaxBackoff,
            ShouldHandle = args => ValueTask.FromResult(shouldRetry(args)),
        };
        return new ResiliencePipelineBuilder { TimeProvider = time }.AddRetry(strategy).Build();
    }
}
