using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Testing.Fakes;

/// <summary>Creates clients for tests that count calls. On a busy machine, the default timeouts add retries.</summary>
public static class PatientClient
{
    public static PlacementDriverClient Create(params string[] addresses) => new(new PlacementDriverClientOptions
    {
        Addresses = [.. addresses],
        CallTimeout = Eventually.Limit,
        AttemptTimeout = Eventually.Limit,
        ConnectTimeout = Eventually.Limit,
    });
}
