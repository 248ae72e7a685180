using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Drcm.StateMachine.Replicas.Databases.Agent;

#pragma warning disable VSTHRD200 // The compiler demands the name GetAwaiter.

/// <summary>A coroutine: the result of an <c>async</c> method that pauses at each step which it awaits. Unlike a task,
/// it has no scheduler and no thread. It continues only inside the call that ends the awaited step, so the same answers
/// always lead to the same steps.</summary>
[AsyncMethodBuilder(typeof(ProcedureBuilder))]
internal class Procedure : INotifyCompletion
{
    private Action? _caller;
    private Exception? _failure;

    public bool IsCompleted { get; private set; }

    public Procedure GetAwaiter() => this;

    public void OnCompleted(Action continuation) => _caller = continuation;

    public void GetResult()
    {
        if (_failure is not null)
            ExceptionDispatchInfo.Throw(_failure);
    }

    /// <summary>Continues the procedure that awaits this one.</summary>
    /// <param name="failure">What its <c>await</c> throws; null: nothing.</param>
    public void End(Exception? failure)
    {
        (IsCompleted, _failure) = (true, failure);
        _caller?.Invoke();
    }
}

/// <summary>A <see cref="Procedure"/> that returns a value.</summary>
[AsyncMethodBuilder(typeof(ProcedureBuilder<>))]
internal sealed class Procedure<T> : Procedure
{
    private T _result = default!;

    public new Procedure<T> GetAwaiter() => this;

    public new T GetResult()
    {
        base.GetResult();
        return _result;
    }

    public void Return(T result)
    {
        _result = result;
        End(failure: null);
    }
}

/// <summary>What the compiler calls to run an <c>async</c> method that returns a <see cref="Procedure"/>.</summary>
internal sealed class ProcedureBuilder
{
    private IAsyncStateMachine _method = null!;

    public Procedure Task { get; } = new();

    public static ProcedureBuilder Create() => new();

    public void Start<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine => (_method = method).MoveNext();

    public void SetStateMachine(IAsyncStateMachine method) => _method = method;

    public void SetResult() => Task.End(failure: null);

    public void SetException(Exception failure) => Task.End(failure);

    public void AwaitOnCompleted<TAwaited, TMethod>(ref TAwaited awaited, ref TMethod _)
        where TAwaited : INotifyCompletion
        where TMethod : IAsyncStateMachine => awaited.OnCompleted(_method.MoveNext);

    public void AwaitUnsafeOnCompleted<TAwaited, TMethod>(ref TAwaited awaited, ref TMethod _)
        where TAwaited : ICriticalNotifyCompletion
        where TMethod : IAsyncStateMachine => throw new NotSupportedException("a procedure awaits no task");
}

/// <summary>The same for a <see cref="Procedure{T}"/>. The compiler finds no inherited members.</summary>
internal sealed class ProcedureBuilder<T>
{
    private IAsyncStateMachine _method = null!;

    public Procedure<T> Task { get; } = new();

    public static ProcedureBuilder<T> Create() => new();

    public void Start<TMethod>(ref TMethod method)
        where TMethod : IAsyncStateMachine => (_method = method).MoveNext();

    public void SetStateMachine(IAsyncStateMachine method) => _method = method;

    public void SetResult(T result) => Task.Return(result);

    public void SetException(Exception failure) => Task.End(failure);

    public void AwaitOnCompleted<TAwaited, TMethod>(ref TAwaited awaited, ref TMethod _)
        where TAwaited : INotifyCompletion
        where TMethod : IAsyncStateMachine => awaited.OnCompleted(_method.MoveNext);

    public void AwaitUnsafeOnCompleted<TAwaited, TMethod>(ref TAwaited awaited, ref TMethod _)
        where TAwaited : ICriticalNotifyCompletion
        where TMethod : IAsyncStateMachine => throw new NotSupportedException("a procedure awaits no task");
}
