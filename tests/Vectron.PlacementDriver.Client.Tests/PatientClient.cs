using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>Creates clients for tests that count calls. On a busy machine, the default timeouts add retries.</summary>
internal static class PatientClient
{
    public static PlacementDriverClient Create(params string[] addresses) => new(CreateOptions(addresses));

    public static PlacementDriverClientOptions CreateOptions(params string[] addresses) => new()
    {
        Addresses = [.. addresses],
        CallTimeout = Eventually.Limit,
        AttemptTimeout = Eventually.Limit,
        ConnectTimeout = Eventually.Limit,
    };
}
