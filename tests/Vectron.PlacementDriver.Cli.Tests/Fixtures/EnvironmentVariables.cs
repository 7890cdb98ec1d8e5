namespace Vectron.PlacementDriver.Cli.Tests.Fixtures;

/// <summary>
/// Sets variables of the test process, and restores them afterwards. Tests that use it must be in its collection,
/// which runs while no other test does.
/// </summary>
[CollectionDefinition(nameof(EnvironmentVariables), DisableParallelization = true)]
public sealed class EnvironmentVariables : IDisposable
{
    private readonly Dictionary<string, string?> originalValues = [];

    public void Set(string name, string? value)
    {
        originalValues.TryAdd(name, Environment.GetEnvironmentVariable(name));
        Environment.SetEnvironmentVariable(name, value);
    }

    public void Dispose()
    {
        foreach (var (name, value) in originalValues)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }
}
