namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>A test that runs only when <c>tests/storms</c> has set its argument.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class StormCommandAttribute : FactAttribute
{
    public StormCommandAttribute(string argument)
    {
        Argument = argument;
        Skip = Find(argument) is null ? "Only tests/storms runs this." : null;
    }

    public string Argument { get; }

    public static string? Find(string argument) => Environment.GetEnvironmentVariable($"VECTRON_STORMS_{argument}");
}
