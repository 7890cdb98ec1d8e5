using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Toolchains.InProcess.Emit;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>Measures time and allocations in this process, because the largest state takes long to build.</summary>
internal sealed class MicroConfig : ManualConfig
{
    private const int WarmUps = 3;
    private const int Iterations = 8;

    /// <summary>Creates the configuration. Other settings keep their defaults.</summary>
    public MicroConfig()
    {
        Add(DefaultConfig.Instance);
        AddDiagnoser(MemoryDiagnoser.Default);
        AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance).WithWarmupCount(WarmUps).WithIterationCount(Iterations));
    }
}
