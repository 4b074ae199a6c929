class OrdersController < ActionController::API
  def create
    order = Order.transaction do
      products = ENV["SHOP_BUG"] == "race" ? Product : Product.lock
      product = products.find(params[:product])
      next if product.stock.zero?

      product.update!(stock: product.stock - 1)
      product.orders.create!(customer_id: params[:customer])
    end
    return render json: { error: "sold out" }, status: :conflict unless order

    render json: { id: order.id }, status: :created
  end
end
