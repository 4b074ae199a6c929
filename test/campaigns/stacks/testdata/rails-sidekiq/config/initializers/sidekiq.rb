# A job is lost if its worker crashes, or if the server crashes before it has queued the job. This sweep queues it again.
Sidekiq.configure_server do |config|
  next if ENV["SHOP_BUG"] == "job"

  config.on(:startup) do
    Concurrent::TimerTask.execute(execution_interval: 5) { SweepOrdersJob.perform_async }
  end
end
