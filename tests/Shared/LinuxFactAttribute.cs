namespace Vectron.PlacementDriver;

/// <summary>A fact that runs on Linux, and is skipped elsewhere.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class LinuxFactAttribute : FactAttribute
{
    /// <param name="reason">Completes "needs Linux, because it", as in "sends signals".</param>
    public LinuxFactAttribute(string reason) =>
        Skip = OperatingSystem.IsLinux() ? null : $"needs Linux, because it {reason}";
}
