namespace Vectron.PlacementDriver;

/// <summary>A theory that runs on Linux, and is skipped elsewhere.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxTheoryAttribute : TheoryAttribute
{
    /// <param name="reason">Completes "needs Linux, because it", as in "sends signals".</param>
    public LinuxTheoryAttribute(string reason) =>
        Skip = OperatingSystem.IsLinux() ? null : $"needs Linux, because it {reason}";
}
