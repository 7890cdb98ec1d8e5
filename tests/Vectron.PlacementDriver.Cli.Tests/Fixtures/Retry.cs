using Vectron.PlacementDriver.Testing;
using Xunit.Sdk;

namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>Repeats a part of a test whose command has a short time limit, which a busy machine may miss.</summary>
internal static class Retry
{
    /// <summary>Repeats an attempt until its assertions hold. Fails after <see cref="Eventually.Limit"/>.</summary>
    public static Task UntilPassedAsync(Func<Task> attempt)
    {
        var lastFailure = "";
        return Eventually.TrueAsync(
            async () =>
            {
                try
                {
                    await attempt();
                    return true;
                }
                catch (XunitException failure)
                {
                    lastFailure = failure.Message;
                    return false;
                }
            },
            () => lastFailure);
    }
}
