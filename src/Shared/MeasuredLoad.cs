namespace Vectron.PlacementDriver.Shared;

/// <summary>The figures of a worker's load that people may be shown. Null stands for "not reported".</summary>
internal readonly record struct MeasuredLoad(
    double? CpuPercent, double? MemoryPercent, double? DiskPercent, long? Vectors)
{
    // Vectron's workers always send this for both the processor and the disk.
    private const int Placeholder = 50_000;

    /// <summary>
    /// Converts reported figures, in which usage is in thousandths of a percent. Placeholders become null, and so do
    /// fields that were not sent, which arrive as 0.
    /// </summary>
    public static MeasuredLoad Of(int cpu, int memory, int disk, long vectors) => new(
        // A processor usage of 0 counts as a measurement only if a disk usage was sent too.
        (cpu, disk) is (Placeholder, Placeholder) or (0, 0) ? null : cpu / 1000.0,
        memory > 0 ? memory / 1000.0 : null,
        HasDisk(cpu, disk) ? disk / 1000.0 : null,
        vectors > 0 ? vectors : null);

    /// <summary>Whether the disk usage is a measurement.</summary>
    public static bool HasDisk(int cpu, int disk) => disk > 0 && (cpu, disk) != (Placeholder, Placeholder);
}
