using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>
/// Configures BenchmarkDotNet to measure time and allocations. Benchmarks run in-process, because building the largest
/// state again in each child process would be slow.
/// </summary>
internal sealed class MicrobenchmarkConfig : ManualConfig
{
    private const int WarmUpCount = 3;
    private const int IterationCount = 8;

    /// <summary>Creates the configuration. Other settings keep their defaults.</summary>
    public MicrobenchmarkConfig()
    {
        Add(DefaultConfig.Instance);
        AddDiagnoser(MemoryDiagnoser.Default);
        AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance).WithWarmupCount(WarmUpCount).WithIterationCount(IterationCount));
    }
}
