namespace Vectron.PlacementDriver.Cli.Tests.Manual;

/// <summary>The xUnit collection of <see cref="SessionTests"/>. They start several clusters at once, so no other test runs beside them.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class SessionGroup
{
    public const string Name = "sessions";
}
